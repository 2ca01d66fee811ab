// Runs a script of tool commands through the library of any release, and describes its result.

/** The settings, and each node's condition, role and values, by name. */
function describeCluster(cluster) {
  const { settings, nodes } = cluster.state();
  const facts = nodes.flatMap(({ name, condition, role, values }) => [
    [name, condition === 'up' ? role : condition],
    ...values.map(({ key, value }) => [`${key}@${name}`, value]),
  ]);
  return new Map([...Object.entries(settings), ...facts]);
}

function changesBetween(before, after) {
  const names = [...new Set([...before.keys(), ...after.keys()])].sort();
  const changed = names.filter((name) => JSON.stringify(before.get(name)) !== JSON.stringify(after.get(name)));
  return changed.length === 0 ? undefined : Object.fromEntries(changed.map((name) => [name, after.get(name) ?? null]));
}

/**
 * A script has two lines: its setup, then the tool's command. Returns the command's result, with the
 * `changes` in the cluster a second later. A refusal has the outcome `invalid`, as in `run --json`.
 */
export async function runToolScript(library, script) {
  const [use, line] = script.split('\n');
  try {
    const cluster = await library.cluster(use.replace(/^use /, ''));
    const untouched = cluster.fork();
    const { kind, outcome, key, value, error } = cluster.run(line);
    for (const copy of [untouched, cluster]) copy.run('wait 1s');
    const changes = changesBetween(describeCluster(untouched), describeCluster(cluster));
    return JSON.parse(JSON.stringify({ kind, outcome, key, value, error, changes }));
  } catch (error) {
    if (error instanceof library.CommandError) return { outcome: 'invalid' };
    throw error;
  }
}
