package dev.rondo.server.command.scripting;

import dev.rondo.resp.HeapUse;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.redis.lua.CopyBudget;
import dev.rondo.server.redis.lua.LuaData;
import dev.rondo.server.redis.lua.LuaFailure;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes the replies of a script's commands, one at a time, within the script's memory. */
final class ScriptReplies implements HeapUse, AutoCloseable {
  /** Reused, because scripts call many commands with short replies. */
  private final ReplyBuffer buffer = ReplyBuffer.pooled(this);

  private final ReplyWriter writer = new ReplyWriter(buffer, RespVersion.RESP2);

  // Of the current reply.
  private @Nullable CopyBudget budget;
  private long countedBytes;
  private @Nullable LuaFailure failure;

  private final ReplyTarget target =
      reply -> {
        try {
          reply.writeTo(writer);
        } catch (LuaFailure e) {
          failure = e; // a command would report it as a fault of the node
        }
      };

  /**
   * The reply of a command.
   *
   * @param command runs it, and has replied when it returns
   * @throws LuaFailure when the reply is an error, or too long
   */
  LuaData of(Consumer<ReplyTarget> command, RespVersion version, CopyBudget ofCall) {
    writer.version(version);
    budget = ofCall;
    countedBytes = 0;
    failure = null;
    try {
      command.accept(target);
      if (failure != null) {
        throw failure;
      }
      if (buffer.isEmpty()) {
        throw LuaFailure.reply(ScriptCommands.NOT_ALLOWED);
      }
      requireRoom();
      return new ReplyReader(buffer.takeReply(), ofCall).read();
    } finally {
      if (!buffer.isEmpty()) {
        buffer.release(); // discard the remains of a failed reply
      }
    }
  }

  @Override
  public void requireRoom() {
    long more = buffer.readableBytes() - countedBytes;
    countedBytes += more;
    if (budget != null) {
      budget.take(more);
    }
  }

  @Override
  public void begin(byte[] array) {}

  @Override
  public void end(byte[] array) {}

  @Override
  public void close() {
    buffer.release();
  }
}
