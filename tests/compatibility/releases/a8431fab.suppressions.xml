<?xml version="1.0" encoding="utf-8"?>
<!-- What package validation reports against this release, although it breaks no program. -->
<Suppressions>
  <!-- An actor's state may now be a struct. A derived class keeps its own constraint, so it compiles and loads as before. -->
  <Suppression>
    <DiagnosticId>CP0021</DiagnosticId>
    <Target>T:Raft.ReplicatedActors.ReplicatedActor`1``0:class</Target>
    <Left>lib/net10.0/Raft.ReplicatedActors.dll</Left>
    <Right>lib/net10.0/Raft.ReplicatedActors.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
</Suppressions>
