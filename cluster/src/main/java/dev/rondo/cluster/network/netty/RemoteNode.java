package dev.rondo.cluster.network.netty;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.NodeAddress;

/**
 * The other node after a handshake.
 *
 * @param address where it says it can be reached
 */
record RemoteNode(NodeId node, NodeAddress address, ConnectionClass connectionClass) {}
