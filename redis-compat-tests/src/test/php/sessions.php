<?php
// As node/sessions.js, with the session handler of phpredis: php sessions.php PREFIX HOST:PORT
// Each session_start() opens a connection, as each request to a web server does.

[, $prefix, $address] = $argv;
ini_set('session.save_handler', 'redis');
ini_set('session.save_path', "tcp://$address?timeout=1&read_timeout=2&prefix=$prefix:");
ini_set('session.use_cookies', '0');
ini_set('session.cache_limiter', '');
set_error_handler(fn ($level, $message) => throw new ErrorException($message));

$none = null;
for ($i = 0, $input = [STDIN]; !stream_select($input, $none, $none, 0, 20000); $i++, $input = [STDIN]) {
    try {
        session_id("$i");
        session_start();
        $_SESSION['user'] = $i;
        session_write_close();
        $_SESSION = [];
        session_start(['read_and_close' => true]);
        $outcome = ($_SESSION['user'] ?? null) === $i ? 'ok' : 'lost';
        fwrite(STDOUT, "$outcome $prefix:$i\n");
    } catch (Exception $error) {
        fwrite(STDOUT, "failed {$error->getMessage()}\n");
    }
}
