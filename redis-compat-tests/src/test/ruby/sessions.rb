# As node/sessions.js, with redis-rb: ruby sessions.rb PREFIX HOST:PORT...

require "redis"

$stdout.sync = true
prefix, *addresses = ARGV
nodes = addresses.map { |each| each.split(":") }.map { |host, port| { host: host, port: port.to_i } }
client = Redis.new(url: "redis://mymaster", sentinels: nodes, role: :master, timeout: 1)

(0..).each do |i|
  key = "#{prefix}:#{i}"
  begin
    client.set(key, key)
    puts "#{client.get(key) == key ? 'ok' : 'lost'} #{key}"
  rescue Redis::BaseError => e
    puts "failed #{e.message}"
  end
  break if IO.select([$stdin], nil, nil, 0.02)
end
