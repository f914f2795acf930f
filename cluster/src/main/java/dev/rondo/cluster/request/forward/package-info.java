/**
 * Carries requests between the front ends of nodes, as bytes that this module does not read. A
 * failure says whether the request may have run; the sender decides whether to retry it.
 *
 * <pre>
 *   PeerForwarder   -> CommandOutbox decides when the commands of an event loop leave
 *                   -> CommandBatch  sends them, and ends each of them
 *   ForwardReceiver -> ReplyBatches  runs them, and sends the replies that are ready
 * </pre>
 *
 * <p>In this module it may use {@code keyspace}, {@code peer} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.request.forward;

import org.jspecify.annotations.NullMarked;
