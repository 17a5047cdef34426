/// The status port: an HTTP/1.1 server for probes, Prometheus and operators, separate from the
/// client port. Routes that change state or expose sensitive data require a local caller or a
/// client certificate.
///
/// Start at [StatusServer]; [StatusRoutes] has the routes common to all processes.
@NullMarked
package dev.cairn.net.status;

import org.jspecify.annotations.NullMarked;
