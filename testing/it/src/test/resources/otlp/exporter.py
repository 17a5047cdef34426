"""Usage: exporter.py grpc|http PORT INSTANCE. Each line of input is an even number of parts to make."""
import sys

from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import PeriodicExportingMetricReader
from opentelemetry.sdk.resources import Resource

protocol, port, instance = sys.argv[1:]
endpoint = f"http://127.0.0.1:{port}"
if protocol == "http":
    from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter

    endpoint += "/v1/metrics"
else:
    from opentelemetry.exporter.otlp.proto.grpc.metric_exporter import OTLPMetricExporter

provider = MeterProvider(
    resource=Resource.create({"service.name": "oven", "service.instance.id": instance}),
    metric_readers=[PeriodicExportingMetricReader(OTLPMetricExporter(endpoint=endpoint), 300)],
)
meter = provider.get_meter("test")
parts = meter.create_counter("parts.made")
cycle = meter.create_histogram("cycle", explicit_bucket_boundaries_advisory=[1, 10, 100])
parts.add(0)
cycle.record(5)
for line in sys.stdin:
    for _ in range(int(line) // 2):
        cycle.record(5)
        cycle.record(50)
    parts.add(int(line))
