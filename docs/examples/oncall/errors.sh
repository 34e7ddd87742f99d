#!/bin/sh
# Publishes a heartbeat and three errors for a service.
#
#     errors.sh [SERVICE]
set -eu
service=${1:-auth}
hearth publish oncall - <<END
{"type": "service.alive", "service": "$service"}
{"type": "service.error", "service": "$service", "severity": 8, "message": "token check failed"}
{"type": "service.error", "service": "$service", "severity": 8, "message": "token check failed"}
{"type": "service.error", "service": "$service", "severity": 9, "message": "no database"}
END
