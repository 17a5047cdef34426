/// Tests of the online configuration.
@NullMarked
package dev.cairn.pd.config;

import org.jspecify.annotations.NullMarked;
