# How an interactive prompt responds to a line that is not a valid command.
#
# The line loses its final punctuation, the word "the" and a leading <request>. It is then compared
# with `forms` and, if it is a sentence, with `questions`. A pattern must match the whole line, and the
# first entry that applies wins. A question that matches none gets the closest sections of the book.
# Do not let `.*` stand for English words in an entry that runs a command: they may be the real subject.
#
# `match` holds regular expressions, in which <name> is one of the `phrases` and {name} is a slot:
#   {node}    a node's name, "leader" or "follower"    {system}    a simulated system
#   {stored}  a key that the cluster holds             {command}   a command of this system
#   {number}  digits, or a number in words up to ten   {duration}  such as 2s or 2 seconds
#   {named}   a node's name, but not the article "a"
#   {letter}  a capital letter, such as the C of CAP
#   {word}    one word                                 {text}      any words
# {stored} takes any word and is checked afterwards, so put it last among alternatives, or make it lazy with `??`.
# A digit distinguishes two slots of a kind. The response may use the slots, and also {first},
# {last} and {all} (nodes), {leader}, {current} (the system) and {key} (a stored key, or x).
# {node|last} is the first of the two that is set.
#
#   define  glossary terms to show
#   run     a command to run, which must change nothing
#   try     a command to suggest
#   say     a sentence to show first
#   book    in `forms`, what the book does at once instead: one of its commands, "lesson help", "actions", "go back",
#           "why", or "next" or "previous" with "section" or "chapter". It has no cluster, so `match` may use only
#           {number}, {duration}, {word} and {text}.
# An entry does not apply if the glossary lacks its term or the current system rejects its command.

phrases:
  request: |-
    please|ok|okay|so|now|just|hey|hi|um|hmm|and|but|let us|let me|(can|could|would|will) (you|i|we)|
    i (want|need|would like|am trying) to|i wanna|try to|how (do|can|could|would|should) (i|we|you|one)|how to|
    is there a (way|command) to|is it possible to|what is command (to|for)|(which|what) command( to| will)?|
    do you know|i wonder|help me(?= \w+ \w)|what (if|happens if|happens when) (i|we)
  question: what|who|which|where|when|why|how|is|are|was|were|do|does|did|can|could|should|will|would|has|have|am|explain|tell|i
  doubt: |-
    (i )?(still |really |just )?(do|can) not (quite |really )?(understand|get|see|know)|(i am )?(confused|not sure)|
    i (want|need|would like) to (know|understand|learn)|help me understand
  a: '(?:(?:a|an|one|some|any|this|that|my|another) )?'
  show: |-
    (?:show|list|display|print|view|see|inspect|check|dump|describe|get|give|watch|look at|look inside|open|tell)(?: me| us)?
  nodes: nodes?|servers?|replicas?|machines?|members?|hosts?|brokers?|instances?
  leader: leader|primary|master
  crash: crash|kill|stop|fail|break|destroy|terminate|halt|murder|nuke|down|shut ?down|take down|bring down|turn off|switch off|take out
  restart: restart|revive|recover|resurrect|reboot|boot|start|restore|uncrash|unkill|respawn|up|bring back|bring up|turn on|power on|start up
  isolate: partition|isolate|split|split off|separate|cut off|unplug|disconnect|netsplit
  make: make|create|cause|simulate|trigger|force|start|do|get|induce|inject|introduce|produce|add|see|run|hold|call|reproduce|demonstrate
  network: network|networks|partitions?|network partition|connections?|links?|connectivity|split|cluster|everything|all|it|things
  it: it|that|this|(?:my|that|this|last) (?:last )?(?:read|write|set|request|command|operation|result|transaction|commit)
  failed: fail(?:ed|ing)?|time(?:d)? ?out|timing out|work(?:ed|ing)?|hang(?:ing)?|stuck|block(?:ed)?|rejected|refused|stale|slow|unknown|happen(?:ed)?|succeed(?:ed)?|lost
  here: '(?: (?:here|there|now|just now|right now|again|yet|still|then|so far|anymore|this time|at all))*'
  supervisor: (?:sudo )?(?:docker(?:[ -]compose| container)?|podman|systemctl)
  class: cp|ap|ca|pacelc|cap|pa/el|pc/ec
  page: it|this|that|(?:this |that )?(?:page|question|section|lesson|exercise|part|example)
  versus: and|vs\.?|versus|or|from|to|with|than|compared (?:to|with)
  define: |-
    what (?:exactly |even )?(?:is|are|was|were)(?: deal with| meant by| meaning of| definition of| point of| purpose of| idea of)?|whatis|wtf is|
    what do (?:you|they) mean by|what (?:does|do)|what about|what|define|def|definition(?: of)?|meaning(?: of)?|explain(?: to me| me)?(?: what| how)?|
    describe|tell me(?: more)?(?: about| what| how)?|teach me(?: about)?|(?:more|info|information|learn|read) (?:about|on)|about|
    how (?:does|do)|who (?:is|was|are)|look ?up|man|info|docs?|wiki|help(?: with| on| me understand)?|understand|glossary|remind me(?: what| about| of)?|
    i (?:do not|still do not) (?:understand|get|know)(?: what)?|i am confused (?:about|by)|eli5|(?:give me |show me )?(?:an? )?(?:examples?|demo) (?:of|for)|demo
  defined: |-
    (?: (?:means?|is|are|works?|do|does|for|used for|good for|stands? for|about|again|exactly|actually|really|here|please|
    definition|meaning|explained|examples?|say|in (?:simple|plain) (?:terms|words|english)|simply|to me|like i am (?:5|five)))*

# Words that may follow a term without changing it, as in "the Raft protocol".
generic: [algorithm, protocol, theorem, model, problem, pattern, concept, thing, property, anomaly, consensus, system, database]

forms:
  # The program itself
  - match:
      - (i am |i feel |i got )?(still |so |very |really |totally |completely |a bit |a little )?(lost|confused|puzzled)( here| now| again| (by|about) <page>)?
      - (i )?(still |really |just )?(do|can|did) not (quite |really )?(understand|get|follow|see)( <page>| why| anything| any of this| what ((<page>|you) )?(is |are )?(asking|means?|going on|to do))?( at all)?
      - (<page>|it all) (is |seems )(so |very |really )?(confusing|unclear|hard|too hard|difficult|too difficult|over my head)|(<page> )?(makes no|does not make( any)?) sense( to me)?
      - (explain|say|put) <page> (again|differently|another way|(more )?simply|in (simple|simpler|other|plain) (words|terms|english))|(explain|rephrase|simplify|clarify) (this |my )?(page|question|section|lesson|exercise)
      - eli5|rephrase|simpler|too hard|explain (again|differently|simply)|help( me| please| pls)( understand| out)?( with)?( <page>)?|what am i (supposed to do|missing)|what is (this )?question asking
    book: lesson help
    run: help
  - match: ['hi|hello|hey|yo|start|h|-h|--help|man|usage|menu|info|tutorial|getting started|get started', 'what (can|do|should) (i|you|we) (do|type|try)( here| now| next| first)?', 'what (now|next)|what is (this|next)|who are you', 'i am new( here| to this)?|i do not know (what|how|where) to \w+', '(where|how) (do|should) i (start|begin)|how does (this|it) work|use (this|it)']
    book: actions
    run: help
  - match: ['(<show> )?(all |available )*commands', '(what|which) (are )?commands( are (there|available)| can i (use|type|run)| exist)?<here>|cheat ?sheet|manual|docs|help commands']
    run: help all
  - match: ['bye|goodbye|leave|close|logout|:w?q!?|q|\\q|(quit|exit|leave|close|stop) (this|now|program|app|book)|get out( of (here|this))?|exit\(\)|i am done']
    try: quit
  - match: ['(npx )?(cap-tutor )?labs?( .*)?']
    say: Labs run in a terminal's shell, with `cap-tutor lab`, and not at this prompt.
    try: quit
  - match: ['(npx )?(cap-tutor )?repl']
    say: This prompt already runs the simulator's commands. For one without the book, run `cap-tutor repl` in a shell.
    try: help
  - match: ['thanks?( you)?( a lot| very much)?|thx|ok|okay|cool|nice|great|got it|i see']
    book: actions
    say: Type a command or a question.
    try: help
  - match: ['(quiz|test|examine|ask|drill) me (on|about) {text}']
    book: practice {text}
    try: practice {text}
  - match: ['(quiz|test|examine|ask|drill) (me|my (knowledge|understanding))<here>|exam|test|(mock )?interview( me| questions?| practice)?|flash ?cards|exercises?|challenge|(take|start|give me|do) <a>(quiz|test|exam|exercise|question|challenge)|(more |practice )questions']
    book: practice
    try: practice
  - match: ['(<show> |what is )?(my )?(score|progress|results|grade)|how (am i doing|far (am i|have i)( got| come| read| along)?|much is left)']
    book: progress
    try: progress
  - match: ['(<show> )?(all )?(table of contents|contents|chapters|lessons|topics|index|sections|outline)|where am i|what chapter( is this| am i (in|on))?|cd( \D*)?']
    book: contents
    try: contents
  - match: ['(go to |open |read |start |show me |jump to |skip to |take me to )?(chapter|section|lesson) ({number}|(?=\d){word})', '((go|jump|skip|take me|go back)( to)?|cd) (?=[\d.]+$){word}']
    book: learn {number|word}
    try: learn {number|word}
  - match: ['(go to |open |read |start |jump to |skip to )?(chapter|section|lesson) {word}']
    try: learn {word}
  - match: ['(go to |open |jump to |skip to )?next (chapter|lesson)|skip (this )?chapter']
    book: next chapter
    try: contents
  - match: ['(go to |open |jump to |skip to )?next section|skip (this )?section']
    book: next section
    try: contents
  - match: ['(go (back )?to |back to |open )?(previous|last) (chapter|lesson)']
    book: previous chapter
    try: contents
  - match: ['(go (back )?to |back to |open )?(previous|last) (page|section)|previous|prev|(go )?back (one|a) (page|section)']
    book: previous section
    try: contents
  - match: ['go back|take me back']
    book: go back
    try: undo
  - match: ['((add|set|make|save) <a>)?bookmark( (this|here|page|this page))?']
    say: The book saves your place by itself.
    try: progress
  - match: ['where did i leave off|where was i']
    try: contents
  - match: ['(<define>) (ok|fail|outcomes?)<defined>']
    say: An operation is ok if it took effect, fail if it certainly did not, and otherwise unknown.
    define: [unknown outcome]
  - match: ['skip (this|it|that|(this )?(question|exercise|one))|pass']
    book: skip
    try: skip
  - match: ['summary|summari[sz]e( <page>| (this )?chapter)?|recap|key points|tl;?dr']
    book: keep
    try: keep
  - match: ['(give me |i need |show me )?<a>(hints|clue)|(give me|i need|show me|get) <a>(hint|help)|(i am )?stuck|hint please|idk|(i )?dunno|i do not know|(i have )?no (idea|clue)|(i am )?not sure']
    book: hint
    try: hint
  - match: ['(<show> |what is )?(answer|solution)|(i )?give up|solve( it| this)?']
    say: A question whose answer is shown does not count as right.
    try: solution
  - match: ['continue|go on|proceed|move on|keep going|next (page|one|question)']
    book: next
    try: next
  - match: ['(<show> )?(all )?(terms|definitions|vocabulary|dictionary)']
    run: glossary
  - match: ['(<show> )?(all |available |other |supported )*(systems?|databases|dbs|stores)', '(what|which) (other )?(systems|databases|dbs|stores)( are (there|available|supported|simulated)| can i (use|try|run|simulate)| do you (have|support|simulate)| exist)?<here>', '(switch|change|use|try)( to)? <a>(different |other )?(system|database|db)s?']
    run: systems
  - match: ['(<show> |what are |change )?(all |current )?(settings|options?|configuration|parameters|config|defaults)', '(what|which) (settings|options)( are (there|available)| can i (change|set|use)| do i have| exist)?<here>']
    run: options
  - match: ['(what (is|are|does|do) )?(that |those |these |this )?(★|\*|═+|─+|╳|star|stars|symbols?|icons?|lines|double line|header|colou?rs)<defined>']
    run: legend

  # A capital letter in a request for a meaning is not a node.
  - match: ['(<define>) (letter )?{letter}<defined>', '(<define>) (letter )?{word}<defined> (in|of) cap( theorem)?<defined>']
    define: ['letter {letter|word}']

  # The cluster
  - match: ['(<show> )?(current |new )?(<leader>)', '(who|where|what|which)( (<nodes>)| one)? (is|was|became) (current |new |now )?(<leader>|leading|in charge)( now| right now)?', 'who (leads|won( election| vote)?|(was|got) elected)|is there <a>(<leader>)( now| yet)?|is {node} (still )?(<leader>)']
    run: show
  - match: ['(<show> )?(all |my |current |stored )*(nodes|servers|replicas|machines|members|followers|keys|data|values|topology|roles|clients|faults|partitions|health|overview|everything|tables)', '<show> (current |my )?(cluster|network|database|db|status|state|all)', '(number|count) of (<nodes>|keys)|count|(read|get) {word} (from|on|at) (all|every|each) (<nodes>)', '(cluster|node|network|current|system) (status|state|info|health)|cluster|network|ls( -\w+)?|ll|ps|list|dump|look|map|whoami|who am i|keys \*', 'what (is|are) (current )?(status|state|nodes|keys|going on|stored|data)( of cluster| now)?']
    run: show
  - match: ['(<show> |state of |status |status of |info |cat |ping |ls )?{node}( state| status| data| info)?', '<show> (state|status|data|contents|keys|values) (of|on|at|in|for) {node}', 'what (data |values? |keys? )?(does|did) (?!a (follower|standby|secondary)){node} (have|hold|store|know|see|contain|think)(( for| about)? (<leader>|{stored})( is)?)??<here>', 'what (data |values? |keys? )?(is|are) (stored )?(on|in|at|inside) {node}', 'what is (node )?{named}|(what|how) is {node} doing|how is {node}|what is (state|status|term) of {node}|what is role of (node )?{named}']
    run: state {node|named}
  - match: ['(is|has|did) {node} (still |back )?(up|down|alive|dead|running|crashed|crash|ok|healthy|reachable|online|offline|partitioned|isolated|stale|behind|up to date|in sync|caught up|back|a follower)( yet| now)?']
    run: show
  - match: ['<show> (raft )?logs? (of|on|at|for) {node}', '(<show> )?{node} logs?', '(logs|tail|log of) {node}', 'what is in {node} log']
    run: log {node}
  - match: ['<show> (raft |replication |write-ahead )?(logs?|wal|oplog|binlog)|logs|what is in (raft )?logs?']
    run: log
  - match: ['<show> (all )?(version vectors?|vector clocks?|versions|siblings|timestamps|terms?|hints|internals|details|tombstones|clocks|commit index)', '(what|which) (is current term|term (is it|are we)( in| on)?<here>)|internals|details|inspect|debug']
    run: state
  - match: ['<show> {stored}', '(where is|who has|which (<nodes>) (has|have|holds?|stores?)) {stored}']
    run: show
  - match: ['(what is|<show>) (current )?(value of |key )?{stored}( on| at| from| in) {node}', '(read|get|fetch) {word} (from|on|at|in) {node}', '(read|get) (?!from ){word} {node}']
    try: read {stored|word}@{node}
  - match: ['(what is )?(current )?value of {word}', '(fetch|query|retrieve|select) {word}', '(read|get) (key|value of) {word}']
    try: read {word}
  - match: ['(<show> |draw |visuali[sz]e )?(all )?(messages|traffic|packets|trace|sequence diagram|message flow)|(draw|visuali[sz]e)( (<it>|<network>|what happened|<a>(diagram|picture)))?|graph|picture|<show> <a>(diagram|picture)', '(what|which) messages (were|got|did (<it>|{node})) (sent|send|lost|dropped|exchanged)']
    run: diagram
  - match: ['(<show> )?(my |all |past |previous )*(operations|ops|timeline|events)|<show> (my )?history|hist|what (did i do|have i done|happened so far)<here>']
    run: history
  - match: ['<show> (latency|latencies|stats)|statistics|metrics|performance|benchmark|latencies|how (long|fast|slow) (did|was|is) (<it>)( take)?']
    run: stats
  - match: ['animate( <it>)?|(watch|replay|play) (<it>)( again| step by step)?|watch|replay|slow motion|step by step']
    try: play
  - match: ['why (am i|was i|is my answer|was my answer) wrong|what did i (get|do) wrong']
    run: why
    book: why
  - match: ['why (did|does|is|was|has) (not )?(<it>|read|write|set)(( of)? {stored})??( (on|at|from|to) {node})?( not| so| still| get)?( (<failed>|ok|go through|take so long|(return|say|show) {word}))?( (on|at) {node}| with <a>(timeout|error))?<here>', 'why did ((set|write) {word} {word2}|read {word}) <failed>|why did i (get|see) <a>(stale read|stale value|old value|timeout|error)', 'why (not|(<failed>))|why (can|could|did) (not )?(i|{node}) (not )?(read|write|set|commit|connect|answer|respond|reach|see|become <leader>|step down|<failed>)( <it>| {stored})??(( on| at| from| to)? {node2})?<here>', 'why is ({node}|{stored}) (still |not )*(<failed>|<leader>|a follower|a candidate|down|behind|unavailable|answering|responding|old|missing|empty|different|{number})( (on|at) {node})?<here>', 'what (just )?(happened|went wrong|failed)( (to|with|on) (<it>|{node}|{stored}))?<here>|what is (wrong|happening)|how come|huh|wtf|what|how', 'explain( (<it>|result|error|why|more|what happened))?|what does (<it>|error|that error) mean|(<it>) (did not work|failed)', 'fix (it|this|that)|(where did|what happened to) my (write|data|value)( go)?']
    run: why
  - match: ['(is|was) (<it>|history|this history|this run|run|my history|my cluster|cluster|data) (still )?(linearizable|consistent|correct|serializable|safe|valid)', '(check|verify|test) (for )?(consistency|linearizability|history|anomalies|correctness)|verify|(were|are) there (any )?(anomalies|violations|stale reads)|did (i|we) (lose|break|violate) <a>(anything|something|data|writes?|consistency|linearizability)']
    run: check
  - match: ['what time is it|time|(<show>|what is) (current )?time|date']
    run: show

  # Real tools
  - match: ['<supervisor> (stop|kill) {node}']
    try: crash {node}
  - match: ['<supervisor> start {node}']
    try: restart {node}
  - match: ['<supervisor> restart {node}']
    try: crash {node}; restart {node}
  - match: ['<supervisor> pause {node}', 'kill -(sig)?stop {node}']
    try: pause {node}
  - match: ['<supervisor> unpause {node}', 'kill -(sig)?cont {node}']
    try: resume {node}
  - match: ['<supervisor> network disconnect( {word})? {node}', '(sudo )?iptables -[AI] .*-[sd] {node} .*(drop|reject)']
    try: partition {node}
  - match: ['<supervisor> network connect .*', '(sudo )?iptables (-F|--flush)']
    try: heal
  - match: ['<supervisor> (ps|status)( .*)?']
    run: show

  # Faults and time
  - match: ['(<crash>) {node}( now)?', '(take|bring|shut|turn|knock|switch) {node} (down|off|offline|out)', '(make )?{node} (crash|crashes|dies?|fails?|go(es)? down|down)', 'kill -9 {node}', 'what (if|happens (if|when)) {node} (crashes|dies|fails|goes down|is down)']
    try: crash {node}
  - match: ['(<crash>) {node} and {node2}']
    try: crash {node} {node2}
  - match: ['(<crash>) (2|two) (<nodes>)']
    try: crash {first} {last}
  - match: ['(<crash>) <a>(<nodes>)', '(<make>) <a>(node |server )?(crash|failure|outage|fault)', 'break (something|things|it)']
    try: crash {last}
  - match: ['(<crash>) (all|everything|all (<nodes>)|every node|cluster|whole cluster)']
    try: crash {all}
  - match: ['(<restart>) {node}( again| back)?( up)?', '(bring|turn|switch|get|start|power) {node} (back|up|on|online)( up| on| online| again| to life)?']
    try: restart {node}
  - match: ['(<restart>) (<a>(crashed |dead )?(<nodes>)|all( nodes)?|everything|cluster|it)|revive|reboot|recover', 'bring <a>(crashed |dead )?(<nodes>|it|them) back( up| online)?']
    try: restart
  - match: ['(<isolate>) {node}( from (rest|others|everyone|cluster|network|other nodes))?', 'cut {node} off( from (rest|others|everyone|cluster|network))?', '(<isolate>) {node} from {node2} and {node3}']
    try: partition {node}
  - match: ['(<isolate>|cut|block) {node} (from|and|to) {node2}', '(cut|break|block|sever|drop) (link|connection|network) (between|from) {node} (and|to) {node2}']
    try: cut {node} {node2}
  - match: ['(<isolate>) {node} (and )?{node2} from .*', '(isolate|split|separate) {node} {node2}']
    try: partition {node} {node2}
  - match: ['(<make>) <a>(network |net )?(partition|split|netsplit)', '(<isolate>|break|cut) (network|cluster|<a>(<nodes>))( in (two|half))?|isolate|split|netsplit']
    say: A partition separates the nodes that you name from the rest.
    try: partition {last}
  - match: ['(heal|fix|repair|restore|mend|reconnect|rejoin|merge|connect) <a>(<network>)( again)?', '(remove|end|undo|stop|clear|delete|get rid of) <a>(network )?(partitions?|faults|split)', '(unpartition|reconnect|rejoin|unsplit|mend|fix|unisolate)( {node})?( (and|to) {node2})?']
    try: heal
  - match: ['(pause|freeze|suspend|hang|stall) {node}( for)? {duration}']
    try: pause {node} {duration}
  - match: ['(pause|freeze|suspend|hang|stall) {node}']
    try: pause {node}
  - match: ['(resume|unpause|unfreeze|thaw|wake|wake up) {node}']
    try: resume {node}
  - match: ['(slow down|slow|lag|throttle|delay) {node}( down)?', 'make {node} (slow|slower|lag)']
    try: slow {node} 500ms
  - match: ['(<make>) {duration}( of)? (network )?(latency|delay|lag).*']
    try: delay {first} {last} {duration}
  - match: ['(<make>) (some |network )*(latency|delay|lag)( to network| between nodes)?|slow (down )?network|make network slow(er)?']
    try: delay {first} {last} 100ms
  - match: ['(drop|lose) (some )?(packets|messages)|(<make>) (packet|message) loss|make (network|links?) (flaky|lossy|unreliable)']
    try: loss {first} {last} 20%
  - match: ['(<make>) <a>clock skew|(change|skew|set|move|shift) <a>(node )?clocks?( forward| back| ahead)?']
    try: skew {last} +60s
  - match: ['(wait|sleep|advance|skip|run|forward|fast.forward|tick|pass)( time| clock| ahead| forward)?( for| by)? {duration}', 'let {duration} pass']
    try: wait {duration}
  - match: ['(wait|sleep|advance) (for )?{number}']
    try: wait {number}s
  - match: ['(advance|skip|pass|move|speed up) (time|clock)( forward| ahead)?|let (some )?time pass|wait (a bit|a while|a moment|longer)|fast.forward|sleep']
    try: wait 5s
  - match: ['(wait|step|run) (until|for|till) .*|converge|catch up']
    say: settle advances time until nothing is pending, and reports each election.
    try: settle
  - match: ['(<make>|<show>|play|step through) <a>(new |leader |raft )*(election|failover|vote)s?|(re-?)?elect( <a>(new )?leader| {node})?|(change|switch|replace) (<leader>)|new leader']
    say: To see a failover, crash the leader and let time pass. play then shows each step.
    try: crash {leader}; wait 30s; play
  - match: ['make {node} (new )?(<leader>)|fail ?over to {node}']
    try: promote {node}
  - match: ['(make|promote) {node}( to)?( new)?( (<leader>))?']
    say: You can choose the leader when you start a new cluster.
    try: use {current} leader={node}
  - match: ['(<make>|<show>|watch) <a>(new |leader )*(election|failover)s?|elect(ions?| <a>(new )?<leader>)?|(<crash>|<isolate>|pause) (<leader>)']
    say: No node is the leader at the moment.
    run: show
  - match: ['step back|revert( <it>)?|oops|take (<it>) back|undo (<it>|last.*)|ctrl.z']
    try: undo
  - match: ['undo (everything|all)|start (over|again|fresh|from scratch)|(reset|clear|wipe|delete|empty) (everything|all( data| keys)?|cluster|data|database|simulation)|new cluster|restart simulation']
    try: reset
  - match: ['(save|export|keep) (my |this )?(work|session|script|commands)']
    try: save session.cap

  # Data
  - match: ['(change|set|raise|lower|increase|decrease|reduce) (consistency( level)?|quorum( size)?|replication factor|timeout|isolation level|write concern)( to {word})?']
    run: options
  - match: ['(incr|inc|increment|increase|bump) {word}( by)? {number}', 'incrby {word} {number}', 'add {number} to {word}', '{word} ?\+= ?{number}']
    try: add {word} {number}
  - match: ['(incr|inc|increment|increase|bump) {word}', '{word}\+\+']
    try: add {word} 1
  - match: ['(decr|dec|decrement|decrease) {word}']
    try: add {word} -1
  - match: ['(incr|incrby|inc|increment|increase|decr|decrement) {word}( by)?( {number})?', '{word}\+\+']
    say: This system has no counters. Read the value, then replace it with compare-and-set.
    try: cas {word} 1 2
  - match: ['(incr|incrby|inc|increment|increase|decr|decrement) {word}( by)?( {number})?']
    say: This system has no counters. Read the value, then write the new one.
    try: set {word} 1
  - match: ['(set|write|store|save|put|insert|add) <a>(new )?(value|key|data|something)( (to|in|on) (cluster|database|{node}))?']
    try: set {key} apple
  - match: ['(read|get|query) <a>(value|key|data|something)( back)?']
    try: read {key}
  - match: ['(read|get) from <a>(specific |different |other |particular )?(<nodes>|follower)', 'read from {node}']
    try: read {key}@{node|last}
  - match: ['(set|write|put) {word}( to | ?= ?| ){word2} (on|at|to|in) {node}']
    try: set {word}@{node} {word2}
  - match: ['set {word} ?= ?{word2}']
    try: config {word}={word2}
  - match: ['change {stored} to {word}', '(config )?{stored} ?= ?{word}']
    try: set {stored} {word}
  - match: ['(set|update|make|save|store) {word} (to|equal to|as) {word2}', '(store|insert|update|assign) {word}( |=| = ){word2}', '(write|put|store|save) {word2} (to|in|into|under) {word}', '(let|var) {word} ?= ?{word2}']
    try: set {word} {word2}
  - match: ['(add|append|push|put) {word2} (to|in|into|onto) {word}']
    try: append {word} {word2}
  - match: ['(remove|delete|take) {word2} (from|out of) {word}']
    try: remove {word} {word2}
  - match: ['(remove|delete|erase) <a>key']
    try: delete {key}
  - match: ['(add|join) <a>(new |more |fourth )?(<nodes>)( d| to cluster)?']
    try: member add d
  - match: ['(remove|decommission) {node}( from cluster)?', '(remove|delete) <a>(<nodes>)']
    try: member remove {node|last}
  - match: ['(del|rm|erase|unset|remove|forget) (key )?{stored}', '(del|rm|erase|unset) {word}', 'delete key {word}']
    try: delete {stored|word}
  - match: ['(start|begin|open) <a>transaction']
    try: begin
  - match: ['(start|begin|open|run|use|do) <a>transactions?']
    say: This system has no transactions.
    try: help begin
  - match: ['(switch|change|add|use|create|be)( to)? <a>(different |new |second |other )?(client|user)s?']
    try: as alice

  # Systems
  - match: ['(use|start|run|try|create|make|new|(switch|change) to) <a>{system}( cluster)?( with| on)? {number}( (<nodes>))?', '(use|start|run|try|create|make) <a>{number}[ -](<nodes>) (of )?{system}( cluster)?']
    try: use {system} nodes={number}
  - match: ['((use|start|run|try|create|make|have|get) )?<a>(cluster (of|with) )?{number}[ -](<nodes>)( cluster)?', 'nodes {number}']
    try: use {current} nodes={number}
  - match: ['(add|use|have|get) <a>(new |more )?(<nodes>)( to cluster)?|(change|set) (number of nodes|cluster size)|(make )?<a>(bigger|larger) cluster']
    say: The number of nodes is chosen when a cluster starts.
    try: use {current} nodes=5
  - match: ['(use|start|run|try|open|load|launch|simulate|select|new|create|connect to|(switch|change|go|move)( to)?) <a>(new )?{system}( cluster| instead| now)?']
    try: use {system}
  - match: ['(use|try|switch to) (raft|consul|consensus)']
    say: etcd is the simulated system that runs Raft.
    try: use etcd
  - match: ['(use|try|switch to) (google )?(spanner|cockroach(db)?|crdb|tidb|tikv|yugabyte(db)?|foundationdb|(multi-)?paxos)']
    say: That is not simulated. The nearest model is etcd, which also commits each write on a majority.
    try: use etcd
  - match: ['(use|try|switch to) (zab|chubby)']
    say: The nearest model is ZooKeeper.
    try: use zookeeper
  - match: ['(use|try|switch to) (scylla(db)?|cosmos( ?db)?|leaderless|quorums?)']
    say: That is not a simulated system. The nearest model is Cassandra.
    try: use cassandra
  - match: ['(use|try|switch to) (mariadb|aurora)']
    say: That is not simulated. The nearest model is MySQL.
    try: use mysql
  - match: ['(use|try|switch to) (sqlite|oracle|sql( server)?|mssql)']
    say: That is not simulated. The nearest model is a single SQL server.
    try: use rdbms
  - match: ['(use|try|switch to) (valkey|memcached?)']
    say: That is not simulated. The nearest model is Redis.
    try: use redis
  - match: ['(use|try|switch to) voldemort']
    say: The nearest model is Riak.
    try: use riak
  - match: ['(compare )?{system} (<versus>) {system2}']
    run: pacelc {system} {system2}
  - match: ['((what is )?differences? between |how (is|does) |should i use |which is (better|faster|slower|safer) |is )?{system} (differ |different |compare |faster |slower |better |safer )?(<versus>) {system2}( different| differ)?']
    say: Type pacelc {system} {system2} to measure both.
    define: ['{system}', '{system2}']
  - match: ['{system} (guarantees|consistency)']
    run: help {system} guarantees
  - match: ['(what (is|are) )?{system} (options|settings|commands)']
    run: help {system}
  - match: ['(<define>) {system}<defined>', '{system}']
    say: Type use {system} to start it, or help {system} for its commands and guarantees.
    define: ['{system}']
  - match: ['(<define>) {system}<defined>', '{system}']
    run: help {system}

  - match: ['(<define>) (consistency|availability)( model| guarantees?)? (in|for|of) {system}']
    say: Type help {system} guarantees for the details.
    define: ['{system}']

  # Terms and commands
  - match: ['what does {command}( command)? do', '(use|man|usage( of)?|syntax( of| for)?) {command}( command)?', '{command} (help|--help|-h|syntax|usage)', '(<define>) {command} command<defined>']
    run: help {command}
  - match: ['(<define>) {stored}( now)?', '{stored}']
    try: read {stored}
  - match: ['(<define>) (?!my )<a>{text}<defined>', '(?!my )<a>{text}<defined>']
    define: ['{text}']
  - match: ['((<define>) )?(differences?|diff|distinction|relationship) (between|of) <a>{text} (<versus>) <a>{text2}', '(compare|contrast|(<define>)) <a>{text} (<versus>) <a>{text2}<defined>', '(how )?(is|are|does|do) <a>{text} (differ|different|compare|same|same thing|stronger|weaker|better) (<versus>|as) <a>{text2}', '(how (do|are)|are) {text} and {text2} (differ|different|same( thing)?)', '<a>{text} (<versus>) <a>{text2}( difference)?']
    define: ['{text}', '{text2}']
  - match: ['(?!.* \w (in|of) (acid|pacelc))(<define>) <a>{text} (in|for|of) (raft|paxos|cap|cap theorem|acid|pacelc|distributed systems|databases|this context|{system})<defined>']
    define: ['{text}']
  - match: ['(<define>) {command}<defined>']
    run: help {command}

questions:
  # A system's entry says what it does in a partition, however its class is asked for.
  - match: ['(?=.*\b<class>\b)(.* )?{system} (.* )?{system2}( .*)?']
    define: ['{system}', '{system2}']
  - match: ['(?=.*\b<class>\b)(.* )?{system}\b.*']
    say: Type pacelc {system} to measure it.
    define: ['{system}']
  - match: ['(is|are) (this|it|this system|this cluster|we) <a><class>( or <class>)*( system)?']
    say: Type pacelc {current} to measure it.
    define: ['{current}']
  - match: ['is {system}(( or| and)? (strongly |eventually |highly |always )?(consistent|linearizable|available|serializable))+', 'what (is|are|(consistency |guarantees )*does) {system} (consistency|guarantees?|support|offer|provide|promise)']
    say: Type help {system} guarantees for the details.
    define: ['{system}']
  - match:
      - how many (<nodes>|keys) (are (there|up|down|running|alive|left|in cluster)|do (i|we) have)<here>
      - (which|what) (<nodes>|keys|data|values) ((is|are) (still )?(there|up|down|alive|dead|running|crashed|behind|stale|isolated|partitioned|stored)|do (i|we) have|exists?|(has|have) crashed)<here>
      - (is|are) (there )?(cluster|network|everything|nodes|all nodes|replicas|any nodes?|anything|anyone) (still |all )?(healthy|up|down|ok|partitioned|in sync|alive|working|broken|converged)<here>
      - (is there (still )?a partition|(who|what) is (down|up|alive)|do (we|i) (still )?have (a )?(quorum|majority|leader)|do (all )?(nodes|replicas) agree|what is in (cluster|database|db|store))<here>
      - (which|what) (system|database|side) (is this|is running|(am i|are we|is {node}) (using|on|running)|has (a )?(majority|quorum|leader))
    run: show
  - match: ['(<make>|<show>) <a>stale reads?']
    try: hunt stale read

  # Sentences about this cluster.
  - match: ['(<make>|<show>) <a>(power (outage|failure|cut|loss)|blackout)|(pull|cut) (plug|power)']
    try: powerloss {last}
  - match: ['(?!<question> )(\w+ ){0,2}(cable|link|wire|connection) (between|from) {node} (and|to) {node2}']
    try: cut {node} {node2}
  - match: ['(\w+ )?{node} (and )?{node2} on one side(( and)? {node3} on other( side)?)?']
    try: partition {node} {node2}
  - match: ['(let |make )?{named}( is \w+)? (bring it back|revive it|restart( it)?|come back)', '(<restart>) {node}<here>']
    try: restart {named|node}
  - match: ['(make |leave |put |take |get )?{named} (unreachable|isolated|alone|cut off|offline)', '(<isolate>) {named}<here>']
    try: partition {named}
  - match: ['(<crash>) (both|most|majority|a majority)(( of)? (<nodes>|followers))?']
    say: Name each node that should crash.
    try: crash {first} {last}
  - match: ['(<crash>) {node} (again|for {duration}|(and|then|and then) (wait|see what happens))']
    try: crash {node}
  - match: ['(go|move|jump|skip|advance|let|wait|run|fast)( (it|run|time|clock|forward|ahead|by|for|another|about))* {duration}( pass| go by| forward| ahead)?']
    try: wait {duration}
  - match: ['(go|move|jump|skip|advance|let|wait)( some| more| in)*( time| forward| ahead)+( in time| pass| go by)?']
    try: wait 5s
  - match: ['(read|get|write|set) ({word} ){0,2}(with|at|using) <a>(quorum|consistency( level)?|level)( quorum| one| all)?']
    run: help read
  - match: ['((<show>|explain|replay) )?((<it>|what happened) )?(step by step|in slow motion)']
    try: play
  - match: ['(what|which) (did|have) i (just |already )?(do|done|type|typed|run|write|written)<here>']
    run: history
  - match: ['(how come|why)( did| does| is| was| has)? (<it>|write|read|set|request|operation|command) (is |was |did |has )?(not )?(<failed>)<here>']
    run: why
  - match: ['(what|which|list|help with|kinds? of) (kinds? of )?(faults|failures)( can (i|we) (<make>|use|try)| are there)?']
    run: help all
  - match: ['save (my )?(progress|place)']
    say: The book saves your place by itself.
    try: progress
  - match: ['(what|which) version( of {system})?( is (this|it|simulated))?']
    run: systems
  - match: ['(<show>) (an|some) examples?']
    run: help
  - match: ['(did|has|was) (it|that|my|write|read|this)( write| read)? (go through|gone through|work|succeed|fail|saved|committed|successful)<here>']
    run: why
  - match:
      - (is|has|was|did) {stored} (been |get )?(replicated?|saved|stored|committed|written|changed?|lost|stale)( everywhere| (on|to) {node})?<here>
      - (can|does) {node} (still )?(talk to|reach|see|hear) {named}<here>
      - (are {node} and {node2} (still )?(connected|in sync)|how far behind is {node}|(does|did) {node} (have|get|see) {stored})<here>
      - (who is (in charge|leading)|(why is there|is there) (still )?no (<leader>))<here>
      - (do|does|are|is|have|has) (all|every|each|both) (<nodes>) (have same (data|values?)|agree|in sync|up|up to date)<here>
    run: show

search:
  # Words that say nothing about the subject of a question.
  ignored: >-
    a about actually after all also always am an and any anything are as at be because been before
    being best better between both but by can cannot could define describe did difference different
    do does doing during each ever exactly explain for from get gets give go goes good had happen
    happens has have how i if in instead into is it its just know like make makes many me mean means
    more much must my need needed needs no not of on only or our out please problem really s same
    should show so solve some still such t tell than that the their them then there these they thing
    this those to too us use used using want was wat way we were what when where whether which while
    who why will with without work works would you your
  # Everyday wording, and the glossary terms that the book uses for it.
  topics:
    - { match: 'how many (replicas|copies|nodes|servers)', terms: [quorum, R + W > N, replication factor, 2f + 1] }
    - { match: 'odd number|even number|(failures|crashes).* (tolerate|survive)|(tolerate|survive).* (failures|crashes)', terms: [2f + 1, majority] }
    - { match: '(old|outdated|out of date) (data|values?)', terms: [stale read, replication lag] }
    - { match: '(lose|losing|lost|loss).* (data|writes?|messages)|data loss', terms: [durability] }
    - { match: '(leader|primary|master).* (dies|fails|crashes|down|chosen|elected)', terms: [failover, leader election] }
    - { match: 'two (leaders|primaries|masters)', terms: [split brain, fencing] }
    - { match: 'same (time|key)|simultaneous(ly)?|at once', terms: [concurrent writes, last-write-wins, lost update] }
    - { match: 'network (fails|splits|breaks|goes down|is down)', terms: [network partition, CAP theorem] }
    - { match: '(which|what|choose|pick).* (database|system|store)', terms: [PACELC, CAP theorem] }
    - { match: 'pick two|two of three|all three', terms: [CAP theorem] }
    - { match: '(my|own) (own )?(writes?|updates?|changes?)', terms: [read-your-writes] }
    - { match: '2 phase', terms: [two-phase commit] }
    - { match: 'twice|duplicates?|retry', terms: [idempotence] }
    - { match: 'trust.* clocks?|clocks? .*(wrong|off|disagree)', terms: [clock skew] }
