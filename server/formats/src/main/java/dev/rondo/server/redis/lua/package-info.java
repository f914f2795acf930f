/**
 * Lua 5.1 for scripts: the interpreter in native code ({@link
 * dev.rondo.server.redis.lua.LuaState}), its sandbox ({@code prelude.lua}), and Redis's additional
 * libraries {@code bit}, {@code cjson}, {@code cmsgpack} and {@code struct}, one Java class each.
 *
 * <p>Values are exchanged as {@link dev.rondo.server.redis.lua.LuaData}, so libraries and
 * conversions need no interpreter. Only {@link dev.rondo.server.redis.lua.LuaStack} and {@link
 * dev.rondo.server.redis.lua.LuaState} use the native binding. A script calls the server through
 * {@link dev.rondo.server.redis.lua.ScriptHost}; the package does not use commands, keys or
 * threads.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.server.redis.lua;

import org.jspecify.annotations.NullMarked;
