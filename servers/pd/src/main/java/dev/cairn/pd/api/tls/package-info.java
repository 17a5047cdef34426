/// TLS for PD's servers and clients.
@NullMarked
package dev.cairn.pd.api.tls;

import org.jspecify.annotations.NullMarked;
