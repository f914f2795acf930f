/** The cluster clients of eight libraries, on the direct port and on Redis Cluster. */
package dev.rondo.compat.clusterclients;
