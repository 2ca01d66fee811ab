- term: postmortem
  aliases: [blameless postmortem, incident review, post-incident review]
  definition: >-
    A written review of an incident: its impact, timeline, causes and the actions that will prevent
    a repeat. A blameless postmortem asks why the system allowed the failure, rather than who made a
    mistake.
  section: '12'
  see: [root cause, mitigation]

- term: root cause
  aliases: [root cause analysis, RCA]
  definition: >-
    An underlying weakness whose removal would prevent an incident from recurring, as opposed to the
    event that triggered it. Most incidents have several contributing causes.
  section: '12'
  background: true
  see: [postmortem]

- term: mitigation
  definition: >-
    An action that reduces the impact of an incident before its cause is fixed, such as redirecting
    traffic or reverting a change.
  section: '12.2'
  background: true
  see: [root cause]

- term: runbook
  aliases: [playbook]
  definition: >-
    Written steps for diagnosing and handling a particular alert or operational task.
  section: '12.1'
  background: true
  see: [postmortem]

- term: MTTR
  aliases: [mean time to recovery, mean time to repair]
  definition: >-
    The average time from a failure until service is restored. Halving it reduces downtime as much
    as halving the number of failures.
  section: '12'
  background: true
  see: [error budget]

- term: error budget
  definition: >-
    The amount of failure that a reliability target allows. A target of 99.9% uptime leaves about 43
    minutes in 30 days.
  section: '12'
  background: true
  see: [MTTR]

- term: failure domain
  aliases: [fault domain]
  definition: >-
    A set of components that one fault can take down together, such as a rack or a data centre.
    Replicas protect against that fault only if they are in different domains.
  section: '12.6'
  background: true
  see: [blast radius]

- term: blast radius
  definition: >-
    The share of users, data or services that one failure or bad change can affect.
  section: '12.6'
  background: true
  see: [failure domain, bulkhead]

- term: cascading failure
  definition: >-
    A failure that spreads because it causes further failures, as when the load of a crashed node
    overloads the remaining ones.
  section: '12.9'
  background: true
  see: [circuit breaker, load shedding]

- term: circuit breaker
  definition: >-
    A client-side guard that fails calls at once after a dependency has failed repeatedly. After a
    delay it lets a few trial calls through, and resumes normal traffic if they succeed.
  section: '12.9'
  background: true
  see: [retry storm]

- term: retry storm
  definition: >-
    A surge of retries that keeps an overloaded service from recovering. Retry limits and
    exponential backoff with random jitter reduce it.
  section: '12.9'
  background: true
  see: [cascading failure]

- term: load shedding
  definition: >-
    Rejecting some requests early under overload, so that the rest can finish in time.
  section: '12.9'
  background: true
  see: [backpressure]

- term: backpressure
  definition: >-
    Making a producer slow down when its consumer cannot keep up, instead of letting a queue grow
    without limit.
  section: '12.9'
  background: true
  see: [load shedding]

- term: bulkhead
  definition: >-
    A separate pool of threads, connections or nodes for each dependency or group of users, so that
    one cannot exhaust the resources of the others.
  section: '12.9'
  background: true
  see: [blast radius]

- term: graceful degradation
  definition: >-
    Offering reduced service during a failure instead of none, such as showing a possibly stale
    catalogue while purchases are unavailable.
  section: '12.6'
  background: true
  see: [load shedding]

- term: service discovery
  definition: >-
    Finding the current network addresses of a service by its name, usually through DNS or a
    registry.
  section: '12.9'
  background: true
  see: [CoreDNS]

- term: message queue
  definition: >-
    A service that stores messages until a consumer processes them, so that producer and consumer
    need not be available at the same time. Delivery is usually at least once, so consumers must
    tolerate duplicates.
  section: '12.9'
  background: true
  see: [backpressure]
