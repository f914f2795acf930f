package dev.rondo.storage.pages;

/**
 * Abandons work on an event loop that needs a page or a body from the disk, or too many pages. The
 * store catches it, and starts the work again on one of its threads. It is an error so that it
 * passes through command handlers, which turn exceptions into replies.
 */
public final class PageMiss extends Error {
  private static final long serialVersionUID = 1L;

  public PageMiss() {
    super("a page is not in memory", null, false, false);
  }
}
