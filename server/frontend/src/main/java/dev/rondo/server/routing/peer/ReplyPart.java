package dev.rondo.server.routing.peer;

/**
 * A part of the reply to a {@link ForwardRequest.LongRead}.
 *
 * @param next the number by which the next part is requested; {@link #END} in the last one
 * @param bytes RESP, which may end anywhere
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ReplyPart(long next, byte[] bytes) {

  public static final long END = 0;
}
