#!/usr/bin/env bash
# Measures the memory and CPU time of an idle node in meshes of several sizes, and plots them:
#   docs/reference/mesh-cost.sh ZYRE LEAVES > docs/reference/mesh-cost.svg
# ZYRE is the program, and LEAVES a file with the output of make bench-leaves.
# Prints the figures to standard error, one row for each mesh. Takes three minutes.
set -euo pipefail
zyre=${1:?pass the path of zyre}
leaves=${2:?pass a file with the output of make bench-leaves}
sizes="5:1 10:1 20:1 35:1 50:1 75:1 95:1 130:8 165:8 200:8" # nodes:processes
for size in $sizes; do
	nodes=${size%:*}
	"$zyre" bench mesh "$nodes" 6 --detail --processes "${size#*:}" 2>/dev/null | awk -v n="$nodes" '
		$1 == "mesh_ready" { ready = $(NF - 1) }
		$1 == "mesh_rss" { rss = $2 }
		$1 == "mesh_idle_cpu" { cpu = $2 }
		$1 == "mesh_beacons" { heard = $2 }
		END { print n, ready, rss, cpu, heard }'
done | tee /dev/stderr | awk '
	{ n[NR] = $1; rss[NR] = $3; cpu[NR] = 10 * $4 / $1 } # milliseconds per second and node
	function line(v, top, colour, name, where,   i) {
		printf "<polyline fill=\"none\" stroke=\"%s\" stroke-width=\"2\" points=\"", colour
		for (i = 1; i <= NR; i++) printf "%.1f,%.1f ", 60 + 2.6 * n[i], 270 - 240 * v[i] / top
		print "\"/>"
		for (i = 1; i <= NR; i++) printf "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\" fill=\"%s\"/>\n", 60 + 2.6 * n[i], 270 - 240 * v[i] / top, colour
		printf "<text x=\"75\" y=\"%d\" fill=\"%s\">%s</text>\n", where, colour, name
	}
	END {
		print "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 640 450\" font-family=\"sans-serif\" font-size=\"12\">"
		print "<rect width=\"640\" height=\"450\" fill=\"white\"/><path d=\"M60 20V270H600V20\" fill=\"none\" stroke=\"black\"/>"
		for (i = 1; i <= NR; i++) { if (rss[i] > m) m = rss[i]; if (cpu[i] > c) c = cpu[i] }
		m = 1000 * int(m / 1000 + 1); c = int(c + 1)
		for (i = 0; i <= 200; i += 50) printf "<text x=\"%.1f\" y=\"287\" text-anchor=\"middle\">%d</text>\n", 60 + 2.6 * i, i
		for (i = 0; i <= 4; i++) {
			printf "<text x=\"54\" y=\"%d\" text-anchor=\"end\">%d</text>\n", 274 - 60 * i, m * i / 4
			printf "<text x=\"606\" y=\"%d\">%.2f</text>\n", 274 - 60 * i, c * i / 4
		}
		print "<text x=\"330\" y=\"304\" text-anchor=\"middle\">nodes in the mesh</text>"
		line(rss, m, "#1f5fa8", "resident memory per node, KiB (left)", 38)
		line(cpu, c, "#c0392b", "idle CPU time per node, ms/s (right)", 56)
	}'

# Below that, one row of bars for each mesh with beacons.
awk '
	function bar(x, value, colour) {
		printf "<rect x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"14\" fill=\"%s\"/>\n", x, y - 11, 2.5 * value, colour
		printf "<text x=\"%.1f\" y=\"%d\">%.0f</text>\n", x + 2.5 * value + 5, y, value
	}
	BEGIN {
		y = 345
		split("an idle device|traffic, MB a day|wake-ups per second|resident memory, MB", titles, "|")
		for (i = 1; i <= 4; i++) printf "<text x=\"%d\" y=\"%d\" font-weight=\"bold\">%s</text>\n", 155 * i - 135, y, titles[i]
	}
	$2 == "RUN" {
		mesh = $3
		sub(".*/", "", mesh)
		gsub("_", " ", mesh)
	}
	/idle device:/ && mesh !~ /low power/ {
		y += 22
		printf "<text x=\"20\" y=\"%d\">%s</text>\n", y, mesh
		bar(175, $4, "#2e7d32")
		bar(330, $8, "#c0392b")
		bar(485, $12, "#1f5fa8")
	}
	END { print "</svg>" }' "$leaves"
