package dev.rondo.server.command.replies;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.rondo.storage.StoreException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("reads a logger that all tests share")
class ErrorRepliesTest {
  @Test
  void aFullDiskDoesNotFillTheLogWithRefusedWrites() {
    Logger logger = (Logger) LoggerFactory.getLogger(ErrorReplies.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      assertEquals(
          "MISCONF Errors writing to disk: no space left",
          ErrorReplies.textOf(StoreException.diskFull("no space left")));
      assertEquals(List.of(), lines.list);
    } finally {
      logger.detachAppender(lines);
    }
  }
}
