/// Tests of roles by certificate name, on servers in this JVM that use mutual TLS.
@NullMarked
package dev.cairn.it.access;

import org.jspecify.annotations.NullMarked;
