package dev.rondo.resp;

/** Encodes the requests that Rondo sends as a client: arrays of bulk strings. */
public final class RequestEncoder {
  private static final byte[] END_OF_LINE = {'\r', '\n'};

  /** Receives the parts of a request in order. It may keep them, and must not change them. */
  public interface Output<E extends Exception> {
    void write(byte[] part) throws E;
  }

  private RequestEncoder() {}

  /** Encodes a request. Its words are not copied, because one may have hundreds of megabytes. */
  public static <E extends Exception> void encode(byte[][] words, Output<E> out) throws E {
    out.write(header('*', words.length));
    for (byte[] word : words) {
      out.write(header('$', word.length));
      out.write(word);
      out.write(END_OF_LINE);
    }
  }

  private static byte[] header(char type, int length) {
    int digits = 1;
    for (int rest = length; rest >= 10; rest /= 10) {
      digits++;
    }
    byte[] header = new byte[1 + digits + END_OF_LINE.length];
    header[0] = (byte) type;
    for (int at = digits, rest = length; at > 0; at--, rest /= 10) {
      header[at] = (byte) ('0' + rest % 10);
    }
    header[digits + 1] = '\r';
    header[digits + 2] = '\n';
    return header;
  }
}
