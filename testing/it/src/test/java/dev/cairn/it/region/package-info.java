/// Regions split, scatter and merge, and their replicas are compared.
@NullMarked
package dev.cairn.it.region;

import org.jspecify.annotations.NullMarked;
