/// Settings for retries, circuit breakers and replica reads.
@NullMarked
package dev.cairn.client.policy;

import org.jspecify.annotations.NullMarked;
