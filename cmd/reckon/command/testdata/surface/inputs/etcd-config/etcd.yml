election-timeout: 3000
client-transport-security:
  cert-file: /pki/server.crt
