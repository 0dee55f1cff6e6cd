import {get} from './api.js';
import {fromJson, toPath} from './bytes.js';
import {Chart, SPAN_MILLIS} from './chart.js';
import {byId, bytes, clock, count, el, duration, replace, table, latency} from './dom.js';
import {shortKey, shownKey} from './notation.js';

/** The length to which the node truncates the key of a slow call. */
const MAX_KEY_BYTES = 256;

/** The characters of a slow call's key that leave room for the other columns. */
const KEY_LENGTH = 40;

/** The lag at which a replica is highlighted. A small lag is normal under write load. */
const HIGH_LAG = 100;

/** The number of the catalog's group, which is not a shard. */
const CATALOG = 0;

const rate = (number) => `${count(number)}/s`;

const charts = [
  new Chart('Requests', [
    {name: 'reads', of: (point) => point.readsPerSecond},
    {name: 'writes', of: (point) => point.writesPerSecond},
  ], rate),
  new Chart('Latency', [
    {name: 'p50', of: (point) => point.medianSeconds},
    {name: 'p99', of: (point) => point.p99Seconds},
  ], latency),
  new Chart('Failures', [{name: 'failed or rejected', of: (point) => point.failuresPerSecond}], rate),
];
byId('charts').append(...charts.map((chart) => chart.element));

/** The overview on the screen, or null. */
let shown = null;

/** The points of the charts, oldest first. */
let points = [];

export const read = () => get('/v1/cluster?timeout=5s');

/** Names the node that serves this page. */
export const servingNode = () => shown ? `Node ${shown.answeredBy} at ${location.host}` : `The node at ${location.host}`;

/** Takes all data off the page. */
export function clear() {
  shown = null;
  byId('overview').hidden = true;
  byId('cluster-title').textContent = 'Cluster';
  points = [];
  charts.forEach((chart) => chart.show(points));
  ['summary', 'alarms', 'notes', 'nodes', 'shards', 'slowest'].forEach((id) => byId(id).replaceChildren());
}

export function showRefusal() {
  clear();
  byId('summary').append('Nodes and shards need the grant admin:*. Your entries are under ',
    el('a', {href: '#keys'}, 'Keys'), '.');
}

/** Marks the node that serves this page as unreachable. Nothing new is known of the others. */
export function showSilence() {
  if (shown === null) {
    return;
  }
  const silent = shown.answeredBy;
  show({
    ...shown,
    nodes: shown.nodes.map((node) => node.node !== silent ? node
      : {...node, answers: false, failure: 'It serves this page, and does not respond.', traffic: null}),
    groups: shown.groups.map((group) => ({
      ...group,
      leader: group.leader === silent ? null : group.leader,
      replicas: group.replicas.filter((its) => its.node !== silent),
    })),
  });
}

export function show(cluster) {
  shown = cluster;
  byId('overview').hidden = false;
  points = merged(points, cluster.traffic.map((point) => ({...point, at: Date.parse(point.time)})));
  charts.forEach((chart) => chart.show(points));
  summary(cluster);
  const warnings = reported(cluster, 'warning_').map(([, warning]) => warning);
  list('alarms', [...cluster.alarms, ...warnings]);
  list('notes', notes(cluster));
  replace(byId('nodes'), cluster.nodes.map((node) => card(node, cluster)));
  byId('shards').parentElement.hidden = cluster.groups.length === 0;
  replace(byId('shards'), shards(cluster));
  replace(byId('slowest'), slowest(cluster));
}

/**
 * A node that is down reports no traffic, and one that has restarted has forgotten its own. The sum
 * of a past moment then lacks that node's share, so of two points for one moment the greater stays.
 */
function merged(earlier, latest) {
  const total = (point) => point.readsPerSecond + point.writesPerSecond + point.failuresPerSecond;
  const end = (latest.at(-1) ?? earlier.at(-1))?.at;
  return Array.from(Map.groupBy([...latest, ...earlier], (point) => point.at).values(),
    ([one, other = one]) => total(other) > total(one) ? other : one)
    .filter((point) => point.at <= end && point.at > end - SPAN_MILLIS)
    .sort((one, other) => one.at - other.at);
}

function list(id, sentences) {
  replace(byId(id), Array.from(new Set(sentences), (sentence) => el('li', {}, sentence)));
}

/** Returns the facts of all nodes that start with a prefix, as pairs of the name's rest and value. */
function reported({nodes}, prefix) {
  return nodes.flatMap((node) => Object.entries(node.facts))
    .filter(([name]) => name.startsWith(prefix))
    .map(([name, value]) => [name.slice(prefix.length), value]);
}

function notes(cluster) {
  const quotas = new Map(reported(cluster, 'quota_'));
  return [
    ...reported(cluster, 'split_').map(([pool, progress]) => `pool ${pool}: ${progress}`),
    ...reported(cluster, 'move_').map(([group, step]) => `shard ${group} is moving: ${step}`),
    ...reported(cluster, 'size_').map(([keyspace, size]) =>
      `keyspace ${keyspace} uses ${bytes(Number(size))}`
        + ` of its quota of ${bytes(Number(quotas.get(keyspace)))}`),
    ...reported(cluster, 'note_').map(([, note]) => note),
  ];
}

/** Reads a node's zone from any node's facts, because the node itself may be down. */
function zoneOf(node, cluster) {
  return reported(cluster, 'zones').flatMap(([, pairs]) => pairs.split(','))
    .map((pair) => pair.split('='))
    .find(([name]) => name === node.node)?.[1];
}

function summary(cluster) {
  const {nodes, groups} = cluster;
  const shardCount = serving(groups).filter((group) => group.group !== CATALOG).length;
  byId('cluster-title').textContent = groups.length > 0 ? 'Cluster' : `Node ${cluster.answeredBy}`;
  byId('summary').textContent = groups.length > 0
    ? `${cluster.cluster} · ${plural(nodes.length, 'node')} · ${plural(shardCount, 'shard')}`
      + ` · reported by ${cluster.answeredBy}`
    : nodes.length > 0 ? 'Standalone node.'
      : 'Waiting for the other nodes to form the cluster.';
}

/** Leaves out the groups that a split is filling or has replaced. */
const serving = (groups) => groups.filter((group) => group.serving !== false);

const plural = (number, noun) => `${number} ${noun}${number === 1 ? '' : 's'}`;

function state(node) {
  return node.answers ? node.state : 'unreachable';
}

function card(node, cluster) {
  const {groups} = cluster;
  const zone = zoneOf(node, cluster);
  const replicasOf = (some) => some.flatMap((group) => group.replicas).filter((its) => its.node === node.node);
  const replicas = replicasOf(groups);
  const leads = serving(groups).filter((group) => group.leader === node.node).length;
  const {facts, traffic} = node;
  const figures = [
    ...groups.length > 0
      ? [['leads', leads], ['replicas', node.answers ? replicasOf(serving(groups)).length : '?']] : [],
    ['reads', traffic ? rate(traffic.readsPerSecond) : '–'],
    ['writes', traffic ? rate(traffic.writesPerSecond) : '–'],
    ['p99', traffic ? latency(traffic.p99Seconds) : '–'],
    ['clients', facts.connections ?? '–'],
    ...replicas.length > 0
      ? [['data', bytes(replicas.reduce((sum, its) => sum + its.dataBytes, 0))]] : [],
    ...zone ? [['zone', zone]] : [],
    ...facts.compaction ? [['compaction', facts.compaction]] : [],
    ['uptime', facts.uptime_seconds ? uptime(Number(facts.uptime_seconds)) : '–'],
  ];
  return el('article', {class: `panel node ${state(node)}`},
    el('h3', {}, node.node, el('span', {class: 'state'}, state(node))),
    el('p', {class: 'hint'}, node.failure
      ?? addresses(node.endpoints)),
    el('dl', {}, figures.map(([name, figure]) =>
      el('div', {}, el('dt', {}, name), el('dd', {}, String(figure))))),
    ['memory', 'disk'].map((resource) => use(resource, facts)));
}

/** Shows how full a resource is. Returns null if the node reports no limit for it. */
function use(resource, facts) {
  const level = facts[`${resource}_state`];
  if (level === undefined) {
    return null;
  }
  const [percent, used, limit] = ['percent', 'used_bytes', 'limit_bytes']
    .map((name) => Number(facts[`${resource}_${name}`]));
  return el('label', {class: `use ${level}`},
    el('span', {}, resource),
    el('progress', {max: 100, value: percent}),
    el('span', {title: `${bytes(used)} used`},
      `${percent}% of ${bytes(limit)}${level === 'ok' ? '' : `, ${level}`}`));
}

/** Formats each host with its ports, leaving out the peer port. */
function addresses(endpoints) {
  const hosts = new Map();
  for (const [wire, endpoint] of Object.entries(endpoints)) {
    const colon = endpoint.lastIndexOf(':');
    const host = endpoint.slice(0, colon);
    if (wire !== 'peer') {
      hosts.set(host, [...hosts.get(host) ?? [], `${endpoint.slice(colon + 1)} ${wire}`]);
    }
  }
  return Array.from(hosts, ([host, ports]) => `${host}: ${ports.join(', ')}`).join('; ');
}

/** Rounds the uptime down to minutes so that the display does not change every second. */
const uptime = (seconds) => seconds < 60 ? '< 1 min' : duration(seconds - seconds % 60);

function shards({nodes, groups}) {
  const rows = groups.map((group) => [
    String(group.group),
    group.serving === false ? `${group.pool} (not serving)` : group.pool,
    ...nodes.map((node) => replica(group, node)),
  ]);
  return table(['shard', 'pool', ...nodes.map((node) => node.node)], rows);
}

/** Returns a replica's status cell, with the same labels as `kv status`. */
function replica(group, node) {
  const its = group.replicas.find((each) => each.node === node.node);
  const [kind, text] = !its
    ? (!group.members.includes(node.node) ? ['none', '']
      : node.answers ? ['bad', 'missing'] : ['bad', '?'])
    : its.unhealthy || its.catchingUp ? [its.unhealthy ? 'bad' : 'late', its.unhealthy ?? 'copying']
      : its.role === 'leader' && group.leader === node.node ? ['leads', 'leads']
        : its.lag === 0 ? ['follows', 'follows']
          : [its.lag < HIGH_LAG ? 'follows' : 'late', `${count(its.lag)} behind`];
  return el('span', {class: `replica ${kind}`}, text);
}

function slowest(cluster) {
  if (cluster.slowest.length === 0) {
    return el('p', {class: 'hint'}, 'None yet.');
  }
  return table(['duration', 'time', 'operation', 'keyspace', 'key', 'node', 'protocol', 'outcome'],
    cluster.slowest.map((call) => [
      latency(call.seconds),
      clock(Date.parse(call.time)),
      call.verb.replaceAll('_', ' '),
      call.keyspace,
      call.key === undefined ? '' : keyOf(call.keyspace, fromJson(call.key)),
      call.node,
      call.wire,
      call.outcome.replaceAll('_', ' '),
    ]));
}

/** Returns a link to the key, or only its start if the node may have cut off its end. */
function keyOf(keyspace, key) {
  return key.length === MAX_KEY_BYTES
    ? el('span', {class: 'key'}, `${Array.from(shownKey(key)).slice(0, KEY_LENGTH - 1).join('')}…`)
    : el('a', {href: `#keys/${encodeURIComponent(keyspace)}/${toPath(key)}`, class: 'key'}, shortKey(key, KEY_LENGTH));
}
