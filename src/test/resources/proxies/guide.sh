#!/bin/bash
# Runs the commands of docs/guides/proxies.md against the packages' own configurations.
# Usage: unshare --mount --net --pid --mount-proc --kill-child bash guide.sh EMPTY_DIRECTORY MUSTER_COMMAND...
# The namespaces give the proxies their own ports, and their own copies of the packages' files.
set -eu
[ $$ = 1 ] || { echo "Run this script through unshare." >&2; exit 2; }
work=$1
guide=$PWD/docs/guides/proxies.md
shop=http://127.0.0.1:8080/api/v1/namespaces/shop
failures=0

mkdir "$work"/{bin,examples,www}
cp -r examples/proxies "$work/examples"
cd "$work"
chmod 755 .
ip link set lo up
cp -a /etc/nginx /etc/haproxy .
mount --bind nginx /etc/nginx
mount --bind haproxy /etc/haproxy
for directory in /run /var/lib/nginx /var/log/nginx /var/lib/haproxy; do
  mount -t tmpfs -o mode=755 none $directory
done
mkdir /run/haproxy

printf '#!/bin/bash\nexec %s "$@"\n' "$(printf '%q ' "${@:2}")" > bin/muster
# Stands in for "systemctl reload haproxy", with the commands of the package's unit.
echo 'haproxy -f /etc/haproxy/haproxy.cfg -c -q && kill -USR2 $(cat /run/haproxy.pid)' > bin/systemctl
chmod +x bin/*
export PATH=$work/bin:$PATH HOME=$work

# Waits until a command prints the expected text, and counts a failure if it does not.
expect() {
  local description=$1 expected=$2 deadline=$((SECONDS + ${PATIENCE_SECONDS:-60})) actual
  until actual=$(eval "$3" 2>&1) && [ "$actual" = "$expected" ]; do
    if ((SECONDS > deadline)); then
      echo "FAILED: $description: ${actual:0:200}"
      failures=$((failures + 1))
      return
    fi
    sleep 0.2
  done
  echo "ok: $description"
}

# Prints the guide's command that starts with this text.
printed() {
  sed -z 's/\\\n//g' "$guide" | grep -m1 "^$1"
}

# Runs the guide's command for a proxy in the background, with additional options.
follow() {
  local command
  command=$(printed "muster -n shop sync /etc/$1")
  bash -c "exec ${command/ -- / ${2:-} -- }" > "sync-$1.log" 2>&1 &
  sync=$!
}

publish() {
  muster -n shop config put edge.properties edge.properties
}

# Port 9000 belongs to the instance, so the proxy checks and reloads this file, but cannot load it.
rejects_a_taken_port() {
  kill $sync
  follow "$1" --timeout=5
  curl -fsS -o /dev/null -X PUT --data-binary $'service=cart\nlisten=127.0.0.1:9000\n' $shop/configs/edge.properties
  expect "$1 is seen not to load a file" 1 "grep -c -m1 'does not serve the new files.*Rolled' sync-$1.log"
  publish
  expect "$1 still serves" cart 'curl -sS localhost'
}

muster > server.log 2>&1 &
PATIENCE_SECONDS=120 expect "the server starts" 201 "curl -s -o /dev/null -w '%{http_code}' -X PUT $shop"

echo cart > www/index.html
head -c 12000000 /dev/zero > www/large
echo "user root; pid $work/cart.pid; events {} http { server { listen 127.0.0.1:9000; root $work/www; } }" > cart.conf
nginx -c "$work/cart.conf"
instance='{"address": "127.0.0.1", "port": 9000, "ttlSeconds": 3600}'
curl -fsS -o /dev/null -X PUT -H 'Content-Type: application/json' -d "$instance" $shop/services/cart/instances/a
eval "$(printed printf)"
eval "$(printed 'muster -n shop config put')"

# The packages of nginx.org have such a file. A host that has proxied before has these directories.
echo 'server { listen 80; server_name localhost; return 200 welcome; }' > /etc/nginx/conf.d/default.conf
install -d -o www-data -m 700 /var/lib/nginx/proxy/{,{0..9}}
nginx
follow nginx
expect "nginx serves the service" cart 'curl -sS localhost'
expect "a slow client gets a whole response" 12000000 'curl -sS 127.0.0.1/large | (sleep 1; wc -c)'
expect "the file keeps its mode" 644 'stat -c %a /etc/nginx/nginx.conf'
echo '# edited' >> examples/proxies/nginx.conf.qute
kill -HUP $sync
expect "SIGHUP reads the template again" '# edited' 'tail -n1 /etc/nginx/nginx.conf'
rejects_a_taken_port nginx
kill $sync
nginx -s stop
expect "nginx stops" 000 "curl -s -w '%{http_code}' localhost || true"

haproxy -W -f /etc/haproxy/haproxy.cfg -p /run/haproxy.pid
follow haproxy
expect "HAProxy serves the service" cart 'curl -sS localhost'
rejects_a_taken_port haproxy
kill $sync

mkdir set
echo '/closed' > closed.lst.qute
sed "/default_backend/i\\  http-request deny if { path -f $work/set/closed.lst }" examples/proxies/haproxy.cfg.qute > haproxy.cfg.qute
expect "HAProxy checks a file with its list" 'Updated closed.lst, haproxy.cfg' \
  "muster -n shop sync set --app edge --template closed.lst.qute --template haproxy.cfg.qute --check 'haproxy -c -f {}' --once"

for batch in 1 2 3 4 5 6; do
  entries=$(printf ",{\"service\": \"cart\", \"id\": \"$batch-%s\", \"instance\": $instance}" {1..340})
  curl -fsS -o /dev/null -H 'Content-Type: application/json' -d "{\"register\": [${entries:1}]}" $shop/instances
done
expect "nginx accepts 2,000 instances" 'Updated nginx.conf' \
  "muster -n shop sync large --app edge --template examples/proxies/nginx.conf.qute --check 'nginx -t -c {}' --once"

tail -n 20 sync-*.log
exit $failures
