package dev.rondo.server.admin.metrics;

/**
 * A node's totals since start or since CONFIG RESETSTAT, and its current rates.
 *
 * @param connectionsReceived clients accepted
 * @param connectionsRejected clients rejected because of maxclients
 * @param commandsProcessed commands that ran
 * @param errorReplies errors answered, refused commands included
 * @param inputBytes bytes read from clients
 * @param outputBytes bytes written to clients
 * @param reads reads from sockets
 * @param writes writes to sockets
 * @param keyspaceHits keys that reading commands found
 * @param keyspaceMisses keys that reading commands did not find
 * @param evictedKeys keys deleted to keep stored data within its limits
 * @param commandsPerSecond average of the last 1.6 seconds
 * @param inputBytesPerSecond average of the last 1.6 seconds
 * @param outputBytesPerSecond average of the last 1.6 seconds
 * @param peakMemoryBytes the most memory that a sample found in use since start
 * @param evictedScripts scripts of EVAL that were dropped from the cache
 * @param queryLimitDisconnections clients that exceeded client-query-buffer-limit
 * @param outputLimitDisconnections clients that exceeded client-output-buffer-limit
 * @param peakMemoryMillis when the peak was found, in milliseconds since 1970
 * @param expiredFields fields of hashes that were removed because they had expired
 * @param expiredKeysBeforeReset what the store had counted at the last reset
 * @param evictedClients clients that were disconnected because too much waited for all clients
 */
public record ServerStats(
    long connectionsReceived,
    long connectionsRejected,
    long commandsProcessed,
    long errorReplies,
    long inputBytes,
    long outputBytes,
    long reads,
    long writes,
    long keyspaceHits,
    long keyspaceMisses,
    long evictedKeys,
    double commandsPerSecond,
    double inputBytesPerSecond,
    double outputBytesPerSecond,
    long peakMemoryBytes,
    long evictedScripts,
    long queryLimitDisconnections,
    long outputLimitDisconnections,
    long peakMemoryMillis,
    long expiredFields,
    long expiredKeysBeforeReset,
    long evictedClients) {}
