/**
 * EVAL and its variants, SCRIPT, FUNCTION and FCALL.
 *
 * <p>{@link dev.rondo.server.command.scripting.EvalCommand} parses a call, and {@link
 * dev.rondo.server.command.scripting.runtime.ScriptTransactions} runs it on a script thread. {@link
 * dev.rondo.server.command.scripting.ScriptCommands} checks and runs the commands that a script
 * calls. {@link dev.rondo.server.command.scripting.ReplyReader} converts their replies to Lua
 * values, and {@link dev.rondo.server.command.scripting.LuaReply} converts the script's result to a
 * reply.
 */
@NullMarked
package dev.rondo.server.command.scripting;

import org.jspecify.annotations.NullMarked;
