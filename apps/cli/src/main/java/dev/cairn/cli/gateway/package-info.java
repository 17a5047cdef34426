/// `cairn gateway`.
@NullMarked
package dev.cairn.cli.gateway;

import org.jspecify.annotations.NullMarked;
