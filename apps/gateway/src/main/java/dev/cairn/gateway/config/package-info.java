/// The settings of the gateway.
@NullMarked
package dev.cairn.gateway.config;

import org.jspecify.annotations.NullMarked;
