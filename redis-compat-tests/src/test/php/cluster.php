<?php
// usage: php cluster.php PORT
// A cluster client that runs the operations of ClusterLibrary.java, one per line of its input.

function connect(string $port, int $failover): RedisCluster
{
    $client = new RedisCluster(null, ["127.0.0.1:$port"], 10, 10);
    $client->setOption(RedisCluster::OPT_SLAVE_FAILOVER, $failover);
    return $client;
}

function scan(RedisCluster $client): array
{
    $keys = [];
    foreach ($client->_masters() as $master) {
        $cursor = null;
        do {
            array_push($keys, ...($client->scan($cursor, $master) ?: []));
        } while ($cursor);
    }
    return $keys;
}

$client = connect($argv[1], RedisCluster::FAILOVER_NONE);
$spread = connect($argv[1], RedisCluster::FAILOVER_DISTRIBUTE);
$reader = connect($argv[1], RedisCluster::FAILOVER_DISTRIBUTE_SLAVES);
while ($line = fgets(STDIN)) {
    [$operation, $argument] = explode(' ', trim($line) . ' ');
    try {
        $words = match ($operation) {
            'scan' => scan($client),
            'keys' => $client->keys('*'),
            'replicaScan' => array_intersect($spread->keys('*'), scan($spread)),
            'replicaRead' => [$reader->get($argument)],
            'script' => [$client->eval("return redis.call('GET', KEYS[1])", [$argument], 1)],
            'publish' => [$client->rawCommand($argument, 'SPUBLISH', $argument, $argument)],
            'takeMessages' => [],
        };
        echo 'ok ', implode(' ', $words), "\n";
    } catch (RedisClusterException | RedisException | TypeError $error) { // some failures return false
        echo 'failed ', json_encode($error->getMessage()), "\n";
    }
}
