package dev.rondo.server.routing;

import dev.rondo.server.keyspace.blocking.AwaitedKeys;
import dev.rondo.server.routing.metadata.MetadataExchange;
import dev.rondo.server.routing.pubsub.SubscriberService;
import dev.rondo.server.routing.scan.OwnKeys;
import dev.rondo.server.routing.tracking.RemoteTracking;

/** The parts of a server that answer those requests of other nodes that are not commands. */
public record PeerServices(
    RemoteTracking tracking,
    OwnKeys keys,
    AwaitedKeys awaited,
    SubscriberService subscribers,
    MetadataExchange exchange) {}
