- name: Start
  href: README.md
  items:
    - name: Get started
      href: get-started.md
    - name: Install
      href: install.md
- name: Concepts
  href: concepts.md
  items:
    - name: From Orleans
      href: from-orleans.md
    - name: Comparison
      href: comparison.md
    - name: Learn Raft
      href: learn.md
- name: Tutorial
  href: tutorial.md
- name: How-to
  items:
    - name: Replicated actors
      href: actors.md
      items:
        - name: State
          href: actors/state.md
        - name: Await another actor
          href: actors/calls.md
        - name: Test actors
          href: actors/testing.md
        - name: Change an actor in use
          href: actors/change.md
        - name: More about interfaces
          href: actors/interfaces.md
        - name: Messages and effects
          href: actors/messages.md
        - name: Transactions
          href: actors/transactions.md
        - name: Workflows
          href: actors/workflows.md
        - name: Test workflows
          href: actors/test-workflows.md
        - name: Stateless workers
          href: actors/workers.md
        - name: Reminders and timers
          href: actors/reminders.md
        - name: Failed messages
          href: actors/failed-messages.md
        - name: Subscriptions
          href: actors/subscriptions.md
        - name: Topics
          href: actors/topics.md
        - name: Broadcasts
          href: actors/broadcasts.md
        - name: Request context and filters
          href: actors/context.md
        - name: Stored collections
          href: actors/collections.md
        - name: Search
          href: actors/search.md
        - name: Projections
          href: actors/projections.md
        - name: Export and import
          href: actors/export.md
        - name: A client that is not a node
          href: actors/clients.md
        - name: Splits
          href: actors/splits.md
        - name: Limits
          href: actors/limits.md
    - name: Host a service
      href: hosting.md
    - name: Debugging
      href: debugging.md
    - name: A state machine of your own
      href: embed.md
    - name: Store and locks
      items:
        - name: Keys, leases and locks
          href: leases.md
        - name: DistributedLock
          href: distributed-lock.md
    - name: Akka.NET plugins
      items:
        - name: Akka.Persistence
          href: persistence.md
        - name: A lease for Akka.Cluster
          href: akka-lease.md
    - name: Deploy
      items:
        - name: Deploy a service
          href: deploy.md
        - name: Run a cluster
          href: cluster.md
        - name: Aspire
          href: aspire.md
        - name: Kubernetes
          href: kubernetes.md
        - name: Security
          href: security.md
        - name: Security of the server
          href: server-security.md
        - name: Signed log
          href: signed-log.md
    - name: Operate
      href: operate/README.md
      items:
        - name: Back up and restore
          href: operate/backup.md
        - name: Is it healthy?
          href: observe.md
        - name: Restart and upgrade
          href: operate/upgrade.md
        - name: Add and remove nodes
          href: operate/scale.md
        - name: Troubleshoot
          href: operate/troubleshoot.md
        - name: A majority is gone
          href: operate/lost-majority.md
        - name: Where the data is
          href: operate/state-store.md
        - name: Storage for backups
          href: operate/backup-storage.md
        - name: A faulty state machine
          href: operate/state-machine.md
        - name: A paused workflow
          href: operate/workflows.md
        - name: Create and drop groups
          href: operate/groups.md
        - name: Consistency of reads
          href: operate/read-consistency.md
        - name: Repeat a write
          href: operate/repeat-write.md
        - name: Scripts on the leader
          href: operate/leader-scripts.md
        - name: How nodes find each other
          href: operate/discovery.md
        - name: Containers
          href: operate/containers.md
    - name: Test
      items:
        - name: Simulate your own state machine
          href: simulate-your-own.md
        - name: Scenario tests
          href: scenarios.md
        - name: Run the simulation
          href: simulate.md
- name: Reference
  items:
    - name: Configuration
      href: configure.md
    - name: The methods for Akka.Hosting
      href: akka-hosting.md
    - name: Command line and exit codes
      href: command-line.md
    - name: HTTP API
      href: http-api.md
    - name: Metrics, traces and logs
      href: metrics.md
    - name: Dashboard
      href: dashboard.md
    - name: Performance
      href: performance.md
    - name: Diagnostics
      href: diagnostics.md
    - name: Glossary
      href: glossary.md
- name: Design
  href: design/README.md
  items:
    - name: How it works
      href: how-it-works.md
    - name: From the paper to the code
      href: paper-to-code.md
    - name: Hazards
      href: hazards.md
    - name: The node
      href: design/node.md
    - name: The journal
      href: design/journal.md
    - name: Snapshots
      href: design/snapshots.md
    - name: The state store
      href: design/state-store.md
    - name: Sessions
      href: design/sessions.md
    - name: Akka.Persistence on Raft
      href: design/persistence.md
    - name: Discovery and bootstrap
      href: design/bootstrap.md
    - name: Lost journals
      href: design/lost-journals.md
    - name: Recovering one group
      href: design/group-recovery.md
    - name: Members
      href: design/members.md
    - name: Reads, leases and watches
      href: design/reads.md
    - name: The store
      href: design/store.md
    - name: The lease for Akka.Cluster
      href: design/akka-lease.md
    - name: Groups
      href: design/groups.md
    - name: Hosting and packages
      href: design/hosting.md
    - name: Placement
      href: design/placement.md
    - name: State machines and actors
      href: design/actors.md
    - name: Handlers that await
      href: design/records.md
    - name: Workflows
      href: design/workflows.md
    - name: Stored values
      href: design/values.md
    - name: Shapes and migrations
      href: design/shapes.md
    - name: Indexes, projections and stored collections
      href: design/search.md
    - name: Memory
      href: design/memory.md
    - name: Automatic backups
      href: design/archive.md
    - name: Slots
      href: design/slots.md
    - name: Security
      href: design/security.md
    - name: Wire and journal formats
      href: formats.md
    - name: Simulation
      href: design/simulation.md
    - name: Tooling
      href: design/tooling.md
    - name: Upgrades
      href: design/upgrades.md
