/// The master key file of encryption at rest, which servers and the cluster drivers both read.
@NullMarked
package dev.cairn.base.encryption;

import org.jspecify.annotations.NullMarked;
