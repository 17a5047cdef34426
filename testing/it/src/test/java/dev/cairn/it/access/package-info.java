/// Tests of TLS, and of roles by certificate name.
@NullMarked
package dev.cairn.it.access;

import org.jspecify.annotations.NullMarked;
