/**
 * The bus: sends the {@link dev.rondo.cluster.network.transport.Message}s of nodes over TCP, as
 * {@code cluster/PROTOCOL.md} specifies. The only package of this module that may use Netty,
 * threads and sockets. It does not interpret messages.
 *
 * <p><b>Sending:</b> {@link dev.rondo.cluster.network.netty.NettyTransport} finds the {@code Peer}
 * of an address and its {@code Link} for the message's class. For {@link
 * dev.rondo.cluster.network.transport.ConnectionClass#DATA} every event loop has its own link, so a
 * reply arrives on the event loop that sent the request. A link connects with its first message,
 * pauses after a failure ({@code Backoff}), and limits the unsent bytes ({@code SendBudget}).
 *
 * <p><b>Receiving:</b> {@link dev.rondo.cluster.network.netty.BusListener} accepts connections. A
 * {@code ServedConnection} passes requests to the {@link
 * dev.rondo.cluster.network.transport.Inbox}. Its replies pass the {@code CommitGate} of the event
 * loop, which commits once in an iteration before it sends them. {@link
 * dev.rondo.cluster.network.netty.LoopAffinity} moves it, and the server's clients, to the loops
 * that {@link dev.rondo.cluster.network.netty.LoopBalancer} keeps in use.
 *
 * <p>Both kinds of connections begin with a {@code Handshake}, which {@code HandshakeHandler} runs,
 * and then become a {@code Wire}. It reads frames with a {@code FrameReader}, writes them with a
 * {@code FrameWriter}, and flushes once in an iteration of the event loop.
 *
 * <p>In this module it may use {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.network.netty;

import org.jspecify.annotations.NullMarked;
