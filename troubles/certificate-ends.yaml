told: a certificate expires soon
why: Once the certificate expires, members and clients reject each other's connections.
check: '"openssl x509 -noout -dates -in FILE" shows the expiry date.'
remedy: Renew the certificate ("kubeadm certs renew all" with kubeadm), and restart the members one at a time.
effect: later
examples: []
